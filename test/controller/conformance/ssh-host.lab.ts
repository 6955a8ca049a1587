import { test } from 'node:test';
import { Lab } from '../../e2e/lab/lab.ts';
import { enclosingLab, runInsideLab } from '../../e2e/lab/run-inside.ts';
import { LabHostStage } from '../adapters/hosts/ssh/lab-host-stage.ts';
import { hostConformance } from './host.suite.ts';

if (enclosingLab === undefined)
  test('hosts by SSH do what every host does', (context) => runInsideLab(context, import.meta.filename));
else {
  const lab = new Lab({ folder: enclosingLab });
  hostConformance('ssh host, script sent along', () => LabHostStage.set(lab, 'n27', 'piped'));
  hostConformance('ssh host, script installed', () => LabHostStage.set(lab, 'n28', 'installed'));
}
