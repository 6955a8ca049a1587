import { importFrom } from './source-tree.ts';

export async function annotationsOf(root: string): Promise<string[]> {
  const exported = Object.values(await importFrom<object>(root, 'crd/annotations.ts'));
  return exported.filter((value) => typeof value === 'string' && value.startsWith('understudy.dev/'));
}

export async function reasonsOf(root: string): Promise<string[]> {
  const { Reason } = await importFrom<{ Reason: Record<string, string> }>(root, 'reconcilers/reasons.ts');
  return Object.values(Reason);
}
