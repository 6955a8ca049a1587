import { bots } from '../../e2e/lab/host-installation.ts';
import { findNode, hypervisorNode } from '../../e2e/lab/lab-nodes.ts';
import { machines, type Profile, thirdMachine } from './cluster.ts';

/**
 * `stock` has the intervals that the agents advertise, and Corosync's defaults. `failover` probes every second and
 * gives a host up after 2.2 s, much like the settings of `understudy setup`. The two roles need different intervals.
 */
export const pacemakerSettings = {
  stock: { monitorSeconds: { primary: 20, standby: 60, program: 60 }, totem: {}, resourceDefaults: {} },
  failover: {
    monitorSeconds: { primary: 1, standby: 2, program: 1 },
    totem: { token: 1_000, token_coefficient: 0 },
    resourceDefaults: { 'migration-threshold': 1 },
  },
} as const satisfies Record<Profile, object>;

/** All lab hosts share one load average, which would make Pacemaker throttle itself. */
const clusterOptions = { 'stonith-action': 'off', 'load-threshold': '0%' };

const members = machines.map(findNode);

const section = (name: string, values: object, ...children: string[]): string =>
  [`${name} {`, ...Object.entries(values).map((pair) => pair.join(': ')), ...children, '}\n'].join('\n');

/** knet is unicast, between the addresses of the node list. */
export function corosyncConf(profile: Profile): string {
  const transport = { transport: 'knet', crypto_cipher: 'aes256', crypto_hash: 'sha256' };
  const nodes = members.map(({ name, number, address }) =>
    section('node', { name, nodeid: number, ring0_addr: address }),
  );
  return [
    section('totem', {
      version: 2,
      cluster_name: 'bench',
      ...transport,
      ...pacemakerSettings[profile].totem,
    }),
    section('quorum', { provider: 'corosync_votequorum' }),
    section('nodelist', {}, ...nodes),
  ].join('');
}

function attributes(element: string, id: string, values: object): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${element} id="${id}">${pairs.join('')}</${element}>`;
}

const monitor = (id: string, seconds: number, role?: string): string =>
  `<op id="${id}-monitor" name="monitor" interval="${seconds}s" ${role ? `role="${role}"` : ''}/>`;

/** The bots start in parallel, after the promotion. The fence has no monitor, so it costs nothing at rest. */
export function cibConfiguration(profile: Profile): string {
  const { monitorSeconds, resourceDefaults } = pacemakerSettings[profile];
  const vmids = members.map(({ name, vmid }) => `${name}:${vmid}`).join(';');
  const programs = bots.map(
    (bot) => `<primitive id="${bot}" class="systemd" type="quantshift-${bot}">
      <operations>${monitor(bot, monitorSeconds.program)}</operations>
    </primitive>`,
  );
  const onPrimary = bots.map(
    (
      bot,
    ) => `<rsc_colocation id="${bot}-place" rsc="${bot}" with-rsc="pair" with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="${bot}-order" first="pair" first-action="promote" then="${bot}" then-action="start"/>`,
  );
  return `<configuration>
  <crm_config>${attributes('cluster_property_set', 'cib-bootstrap-options', clusterOptions)}</crm_config>
  <nodes>${members.map(({ name, number }) => `<node id="${number}" uname="${name}"/>`).join('')}</nodes>
  <resources>
    <primitive id="power" class="stonith" type="fence_pct">
      ${attributes('instance_attributes', 'power-options', { pcmk_host_map: vmids })}
    </primitive>
    <clone id="pair">
      ${attributes('meta_attributes', 'pair-options', { promotable: true, notify: true, 'clone-max': 2 })}
      <primitive id="redis" class="ocf" provider="heartbeat" type="redis">
        <operations>
          ${monitor('primary', monitorSeconds.primary, 'Promoted')}
          ${monitor('standby', monitorSeconds.standby, 'Unpromoted')}
        </operations>
      </primitive>
    </clone>
    ${programs.join('')}
  </resources>
  <constraints>
    <rsc_location id="vote-only" rsc="pair" node="${findNode(thirdMachine).name}" score="-INFINITY" resource-discovery="never"/>
    <rsc_location id="power-place" rsc="power" node="${findNode(thirdMachine).name}" score="INFINITY"/>
    ${onPrimary.join('')}
  </constraints>
  <rsc_defaults>${attributes('meta_attributes', 'defaults', { 'resource-stickiness': 10_000, ...resourceDefaults })}</rsc_defaults>
  <op_defaults>${attributes('meta_attributes', 'operations', { timeout: '120s' })}</op_defaults>
</configuration>`;
}

/** Runs the two commands of Understudy's fence. `pct stop` fails if the host is off already, so only the status counts. */
export const fenceAgent = `#!/bin/sh
request=$(cat)
field() { echo "$request" | sed -n "s/^$1=//p"; }
case $(field action) in
  metadata)
    echo '<resource-agent name="fence_pct"><parameters><parameter name="port"/></parameters>'
    echo '<actions><action name="off"/><action name="monitor"/></actions></resource-agent>' ;;
  monitor) ;;
  off)
    vmid=$(field port)
    [ "$(ssh -n ${hypervisorNode.address} "pct stop $vmid; pct status $vmid")" = 'status: stopped' ] ;;
  *) exit 1 ;;
esac
`;
