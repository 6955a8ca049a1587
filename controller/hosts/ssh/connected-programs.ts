import type { ConnectedProgram } from '../../ports/host.ts';

/** Reads `client OWN PEER PLACE`, the lines of `clients` in deploy/understudy-node. */
export const connectedPrograms = (lines: readonly string[]): readonly ConnectedProgram[] =>
  lines.flatMap((line) => {
    const [word, own = '', peer = '', ...place] = line.split(' ');
    return word === 'client' ? [{ own, peer, place: place.join(' ') }] : [];
  });
