import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import { deployedCrdFile } from '../../../crd/generate.ts';
import { followAdviceOf } from '../../checkers/advice/shell.ts';
import { acted } from '../../support/controller/controller-log.ts';
import { ApiServer } from './api-server.ts';
import { FailoverStage } from './failover-stage.ts';

let server: ApiServer;
before(async () => {
  server = await ApiServer.start();
  await server.applyCrd();
});
after(() => server.stop());

test('a controller that is newer than the CRD says so with the command that helps, and writes status no more than otherwise', async () => {
  const crd = parse(readFileSync(deployedCrdFile, 'utf8'));
  for (const { schema } of crd.spec.versions)
    delete schema.openAPIV3Schema.properties.status.properties.replicaLagBytes;
  await server.kubectl(['apply', '--validate=false', '-f', '-'], JSON.stringify(crd));
  const stage = await FailoverStage.raise({ kubeconfig: server.kubeconfig });
  try {
    const controller = stage.controller('new');
    const reported = await stage.untilStatus('the old CRD to be told', (status) =>
      (status.conditions ?? []).some(({ reason }) => reason === 'CrdTooOld'),
    );
    assert.match(
      reported.conditions?.[0]?.message ?? '',
      /drops status\.replicaLagBytes\. To update it, .*kubectl apply -f/,
    );
    await stage.untilCalm(controller);
    const { mark } = controller;
    // Every probe finds the field missing.
    await stage.probed(controller, 5, 'a');
    assert.deepEqual(controller.since(mark).filter(acted('record')), []);
    await followAdviceOf('CrdTooOld', reported, ({ args }) => server.kubectl(args.slice(1)));
    await stage.untilStatus(
      'the finding to end',
      ({ findings = [] }) => findings.every(({ reason }) => reason !== 'CrdTooOld'),
      { timeoutMs: 90_000 },
    );
  } finally {
    await stage.dispose();
  }
});
