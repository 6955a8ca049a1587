import { servicesAnnotation } from '../../../../crd/annotations.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { KubeEvent } from '../events/event-object.ts';
import type { KeptEvent } from '../kept-object.ts';
import type { ServiceNames } from './service-name.ts';

/** The problem with the addresses of a host, or nothing. `usable`: the ones that an endpoint may have. */
export function hostNews(
  host: string,
  { failed, ips, usable }: { failed: boolean; ips: readonly string[]; usable: readonly string[] },
): KubeEvent | undefined {
  if (failed) {
    const kept = ips.length === 0 ? 'no endpoint has it' : `its last addresses are kept (${ips.join(', ')})`;
    const message = `${host} cannot be resolved here: ${kept}. Give the node an IP address, or a name that the cluster's DNS knows.`;
    return { type: 'Warning', reason: Reason.HostUnresolved, message };
  }
  if (usable.length > 0) return undefined;
  const message = `${host} (${ips.join(', ')}) does not lead to that node from a pod, and Kubernetes does not accept it as an endpoint. Clients in the cluster cannot find the node. Give the node an address that pods can reach.`;
  return { type: 'Warning', reason: Reason.HostNotPublishable, message };
}

/** The reason why the object with that id cannot be kept as wanted, or nothing. */
export function objectNews(
  id: string,
  event: Exclude<KeptEvent, { kind: 'written' }>,
): KubeEvent | undefined {
  if (event.kind === 'well') return undefined;
  if (event.kind === 'taken') {
    const message = `There is a ${id} that does not belong to this group: it is left unchanged, so clients do not find this group through it. Delete or rename it, or set the annotation ${servicesAnnotation}: "off".`;
    return { type: 'Warning', reason: Reason.ServiceNameTaken, message };
  }
  const message =
    event.kind === 'newer'
      ? `${id} was written in epoch ${event.epoch}, which is higher than the group's own, so it is left unchanged. If no other controller manages this group (for example, after its status was restored from a backup), delete the object: the controller creates it again.`
      : `${id} could not be written: ${event.fault.message}`;
  return { type: 'Warning', reason: Reason.EndpointsNotWritten, message };
}

/** Reports the Services' names when they do not begin with the group's name. */
export function nameNews({ primary, replicas, nodes }: ServiceNames): KubeEvent {
  const message = `The group's name is not valid for a Service, so its Services are called ${primary}, ${replicas} and ${nodes}.`;
  return { type: 'Normal', reason: Reason.ServiceNameShortened, message };
}
