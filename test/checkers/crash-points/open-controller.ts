import { join } from 'node:path';
import { FileSecrets } from '../../../controller/adapters/secrets/file-secrets.ts';
import { FileStore } from '../../../controller/adapters/stores/file/file-store.ts';
import { monotonicClock } from '../../../controller/adapters/time/monotonic-clock.ts';
import { connectGroups } from '../../../controller/loop/connect/connect-group.ts';
import type { ConnectGroup } from '../../../controller/loop/pass/connected-groups.ts';
import type { ControllerEvent } from '../../../controller/loop/pass/controller.ts';
import { Controller } from '../../../controller/loop/pass/controller.ts';
import type { StorePort } from '../../../controller/ports/store.ts';
import { withMachinesAway } from './away-host.ts';

const commandTimeoutMs = 2_000;
const probeMs = 50;

export interface Seams {
  readonly store: (store: StorePort) => StorePort;
  readonly connect: (connect: ConnectGroup) => ConnectGroup;
}

const asTheyAre: Seams = { store: (store) => store, connect: (connect) => connect };

/** The controller as `understudy run` puts it together, with something between it and its ports if need be. */
export function openController(
  folder: string,
  emit: (event: ControllerEvent) => void,
  seams: Seams = asTheyAre,
): { controller: Controller; close: () => Promise<void> } {
  const secrets = new FileSecrets({ folder, env: {} });
  const connect = connectGroups({ secrets, commandTimeoutMs, connectionPrefix: 'understudy' });
  const controller = new Controller({
    store: seams.store(new FileStore(join(folder, 'group.yaml'))),
    secrets,
    connect: seams.connect(withMachinesAway(folder, connect)),
    clock: monotonicClock(),
    commandTimeoutMs,
    probeMs,
    emit,
  });
  const close = async (): Promise<void> => {
    await controller.stop();
    secrets.close();
  };
  return { controller, close };
}
