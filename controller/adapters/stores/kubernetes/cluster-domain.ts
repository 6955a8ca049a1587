import { readFileSync } from 'node:fs';
import { attempt } from '../../../ports/error-code.ts';

/**
 * Extracts the cluster's domain from resolv.conf. The kubelet begins its search with `NAMESPACE.svc.DOMAIN svc.DOMAIN`.
 */
export const domainOfSearchPath = (resolvConf: string): string | undefined =>
  /^search\s+[^.\s]+\.svc\.(\S+?)\.?\s+svc\.\1\.?(?:\s|$)/m.exec(resolvConf)?.[1]?.toLowerCase();

/** The cluster's DNS domain; undefined outside a pod that uses the cluster's DNS. */
export const clusterDomain = (): string | undefined =>
  domainOfSearchPath(attempt(() => readFileSync('/etc/resolv.conf', 'utf8')) ?? '');
