/** A FailoverGroup document. */
export const groupManifest = (name: string, spec: object, metadata: object = {}): object => ({
  apiVersion: 'understudy.dev/v1alpha1',
  kind: 'FailoverGroup',
  metadata: { name, ...metadata },
  spec,
});
