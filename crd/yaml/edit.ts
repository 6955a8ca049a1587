import { setYamlValue } from './yaml-edit.ts';

export { EditError } from './yaml-edit.ts';

/**
 * Edits of a group's file, text to text: comments, order, quoting, indentation and line ends stay as they are.
 * parseFailoverGroup must accept the text. An edit that is not safe throws EditError.
 */

/** Asks for a switchover to `node`. */
export function setSpecPrimary(text: string, node: string): string {
  return setYamlValue(text, ['spec', 'primary'], node);
}

export function setPaused(text: string, paused: boolean): string {
  return setYamlValue(text, ['spec', 'paused'], paused);
}

/** Sets `metadata.annotations[key]`. The value is always a text, in quotes if YAML would read it as something else. */
export function setAnnotation(text: string, key: string, value: string): string {
  return setYamlValue(text, ['metadata', 'annotations', key], value);
}
