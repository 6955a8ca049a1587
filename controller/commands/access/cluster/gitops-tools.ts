import type { KubeObject } from '../../../adapters/stores/kubernetes/kube-access.ts';
import { attempt } from '../../../ports/error-code.ts';
import type { SpecEdit } from '../../../ports/group-access.ts';

interface Metadata {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly {
    readonly kind: string;
    readonly name: string;
    readonly controller?: boolean;
  }[];
  readonly managedFields?: readonly {
    readonly manager?: string;
    readonly fieldsV1?: { readonly 'f:spec'?: object };
  }[];
}

/** The labels or annotations that each tool sets on its objects, and its field managers. */
const tools = [
  {
    name: 'Argo CD',
    marks: ['argocd.argoproj.io/tracking-id', 'argocd.argoproj.io/instance'],
    managers: /^argocd-/,
  },
  {
    name: 'Flux',
    marks: ['kustomize.toolkit.fluxcd.io/name', 'helm.toolkit.fluxcd.io/name'],
    managers: /^(kustomize|helm)-controller$/,
  },
] as const;

/**
 * Returns the GitOps tool (Argo CD or Flux) that would undo this edit. A sync ignores fields that the manifest omits.
 */
export function revertingTool(object: KubeObject, edit: SpecEdit): string | undefined {
  const { labels, annotations, managedFields = [] } = object.metadata as Metadata;
  const markers = { ...labels, ...annotations };
  if (isIgnoredByFlux(markers)) return undefined;
  const applied = lastApplied(annotations)?.spec;
  const live = object.spec as SpecEdit;
  return tools.find(({ marks, managers }) => {
    const entries = managedFields.filter(({ manager = '' }) => managers.test(manager));
    if (entries.length === 0 && !marks.some((mark) => mark in markers)) return false;
    return (Object.keys(edit) as (keyof SpecEdit)[]).some((field) => {
      if (applied !== undefined) return field in applied && applied[field] !== edit[field];
      const isOwned = entries.some(({ fieldsV1 }) => `f:${field}` in (fieldsV1?.['f:spec'] ?? {}));
      // spec.primary is required, so the manifest has it even after an edit took over its ownership.
      return isOwned ? live[field] !== edit[field] : field === 'primary';
    });
  })?.name;
}

/** The owner that would revert an edit of the Secret, and where to change its value instead. */
export function secretOwner(
  secret: KubeObject,
): { readonly owner: string; readonly place: string } | undefined {
  const { labels, annotations, managedFields = [], ownerReferences = [] } = secret.metadata as Metadata;
  const parent = ownerReferences.find(({ controller }) => controller);
  if (parent !== undefined)
    return { owner: `The ${parent.kind} ${parent.name}`, place: `at the source of that ${parent.kind}` };
  const markers = { ...labels, ...annotations };
  if (isIgnoredByFlux(markers) || isCreatedOnce(markers)) return undefined;
  for (const { name, marks, managers } of tools) {
    const application = marks.map((mark) => markers[mark]?.split(':')[0]).find(Boolean);
    if (application !== undefined || managedFields.some(({ manager = '' }) => managers.test(manager)))
      return { owner: application === undefined ? name : `${name} (${application})`, place: 'in Git' };
  }
  return undefined;
}

/** The Redis chart creates its Secret with a hook, and no later release writes it. */
const isCreatedOnce = (markers: Readonly<Record<string, string>>): boolean =>
  'helm.sh/hook' in markers && markers['app.kubernetes.io/name'] === 'redis';

const isIgnoredByFlux = (markers: Readonly<Record<string, string>>): boolean =>
  markers['kustomize.toolkit.fluxcd.io/reconcile'] === 'disabled' ||
  /^(IfNotPresent|Ignore)$/i.test(markers['kustomize.toolkit.fluxcd.io/ssa'] ?? '');

/** The manifest of the last client-side apply. */
export function lastApplied(annotations: Metadata['annotations']): { spec: SpecEdit } | undefined {
  return attempt(() => {
    const manifest = JSON.parse(annotations?.['kubectl.kubernetes.io/last-applied-configuration'] ?? '');
    return { ...manifest, spec: { ...manifest.spec } };
  });
}
