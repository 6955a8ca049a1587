import { nearest } from '../nearest-name.ts';

/*
 * The allow-list for fence agents and their parameters. A spec may come from Git, and some parameters run programs or
 * open files. So each is allowed by name: one that a later agent adds is refused until somebody has read its code.
 */

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Agents whose "off" does not mean that the machine has stopped, and programs that only have such a name. */
export const nonPowerAgents = words(`
  fence_ack_manual fence_aws_vpc_net fence_brocade fence_cisco_mds fence_compute fence_crosslink fence_dummy
  fence_evacuate fence_heuristics_ping fence_ifmib fence_kdump fence_kdump_send fence_legacy fence_mpath fence_node
  fence_ovh fence_rcd_serial fence_sanbox2 fence_sbd fence_scsi fence_tool fence_virtd fence_watchdog`);

/** Agents take these as true whenever they are given, even with the value 0. */
export const flagParameters = words(`
  baremetalsolution disable_http_filter disable_ssl force inet4_only inet6_only load_on_activate msi notls pve_node_auto
  skip_race_check ssh ssl ssl_insecure ssl_secure tls1.0`);

/** Agents quote these, so they may contain any character. */
const passwords = words('api_token apikey community password secret_key snmp_priv_passwd token');

export const secretParameters: readonly string[] = [...passwords, 'hexadecimal_kg'];

export const plainParameters: readonly string[] = [
  ...flagParameters,
  ...words(`
    access_key api_path api_type api_url api_version apitimeout apiversion auth auth_url boot_option cipher cloud connect_retries
    connect_timeout crn drac_version hmc_version host_os instance ip ipmitool_timeout ipport lanplus limit login_timeout
    managed metadata_endpoint namespace operation_timeout page plug plugzonemap power_timeout power_wait privlvl project
    project_domain_name project_name proxy proxyhost proxyport pve_node ram_role read_retries read_timeout redfish_uri
    region resourceGroup retries retry_on retrysleep ribcl_version session_url shell_timeout skip_os_shutdown snmp_auth_prot
    snmp_priv_prot snmp_sec_level snmp_version stonith_status_sleep suborg subscriptionId sw_id switch systems_uri target
    tenantId tenant_name user_domain_name username vmtype vmware_datacenter vmware_type zone`),
];

/** True if agents read this parameter as a number or boolean. Any other is a name, in which 1.10 is not 1.1. */
export const isQuantity = (name: string): boolean =>
  flagParameters.includes(name) ||
  /(timeout|wait|sleep|retries|port)$|^(cipher|(drac|hmc|snmp)_version|lanplus|limit|page|retry_on|skip_os_shutdown|target)$/.test(
    name,
  );

const allowed: readonly string[] = [...plainParameters, ...secretParameters];

const formerNames: Readonly<Record<string, string>> = {
  ipaddr: 'ip',
  login: 'username',
  node_name: 'pve_node',
  nodename: 'pve_node',
  passwd: 'password',
  port: 'plug',
  secure: 'ssh',
  uuid: 'plug',
};

const refusals: readonly (readonly [RegExp, string])[] = [
  [/^(action|option|operation|method|delay)$/, 'the controller decides what the agent does, and when'],
  [
    /_(path|script)$|^(exec|ssh_options|runon.*|(use_)?sudo)$/,
    "it runs a program on the controller's machine",
  ],
  [
    /file$|^(debug|cacert|tls(ca)?cert|tlskey|unix_socket|kubeconfig|openrc|serviceaccount|use_cookies)$/,
    "it reads or writes a file on the controller's machine",
  ],
  [
    /^(missing_as_off|network_fencing|earlyexit|graceful)$/,
    'the agent could then report a running machine as off',
  ],
  [/^verbose|_debug$/, 'the agent would log its secrets'],
  [/^pcmk_/, 'it is an option of Pacemaker, not of the agent'],
];

/** Why a spec may not set this parameter. undefined: it may. */
export function nameFault(name: string): { message: string; suggestion?: string } | undefined {
  if (allowed.includes(name)) return undefined;
  if (/[:=\s]/.test(name))
    return { message: 'is not among the parameters: write a colon and a space between a name and its value' };
  const spelled = name.replaceAll('-', '_');
  if (allowed.includes(spelled)) return { message: 'must be written with underscores', suggestion: spelled };
  const current = Object.hasOwn(formerNames, spelled) ? formerNames[spelled] : undefined;
  if (current !== undefined) return { message: `is a deprecated name of ${current}`, suggestion: current };
  const [, why] = refusals.find(([pattern]) => pattern.test(spelled.toLowerCase())) ?? [];
  if (why !== undefined) return { message: `may not be set here: ${why}; take it out` };
  const suggestion = nearest(name, allowed);
  const message = 'is not among the parameters that an agent may be given (docs/security.md#fence-agents)';
  return suggestion === undefined ? { message } : { message, suggestion };
}

/**
 * One comma-separated part of a value. Agents put it into command lines unquoted, so it must not be or add an option.
 */
const word = '[A-Za-z0-9_/:\\[][A-Za-z0-9_/:.@=+\\[\\]-]*';
export const valuePattern = new RegExp(`^${word}(,${word})*$`);
const addressPattern = /^([\w.-]+(:\d+)?|\[?[\da-f]*:[\da-f]*:[\da-f:.]*\]?)$/i;

/** Why a parameter may not have this value. The answer never repeats the value. */
export function valueFault(name: string, value: string): string | undefined {
  if (passwords.includes(name))
    return /\p{Cc}/u.test(value) ? 'must be one line without control characters' : undefined;
  if (!valuePattern.test(value))
    return 'must be one word of letters, digits and _ / : . @ = + , [ ] - that does not begin with a hyphen, because agents put it into command lines';
  return name === 'ip' && !addressPattern.test(value) ? 'must be a host name or an IP address' : undefined;
}
