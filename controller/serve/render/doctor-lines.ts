import type { DoctorFinding } from '../../../reconcilers/doctor/doctor-finding.ts';
import type { Page } from './status-text.ts';
import { partsOf, widthFor, wrap } from './wrap.ts';

/** Renders doctor's findings as a numbered list. Each command has its own line, to be pasted. */
export function doctorLines(findings: readonly DoctorFinding[], { columns, paint }: Page): readonly string[] {
  const width = Math.min(columns, 100);
  return findings.flatMap((finding, index) => {
    const { reason, about, on, command } = finding;
    const parts = partsOf(finding);
    const lines = [
      ...(reason === undefined ? [] : [`${paint.bold(reason)} (${about})`]),
      ...parts.flatMap(({ text, isCommand }) =>
        isCommand ? `  ${text}` : wrap(text.trim(), widthFor(reason, width - 4)),
      ),
      ...(command === undefined || parts.some(({ isCommand }) => isCommand)
        ? []
        : [`${paint.dim(`on ${on}:`)} ${command}`]),
    ];
    return `${index + 1}. ${lines.join('\n   ')}`;
  });
}
