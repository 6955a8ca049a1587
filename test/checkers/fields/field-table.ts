import * as annotations from '../../../crd/annotations.ts';
import { specSchema } from '../../../crd/spec.ts';
import { acknowledgePlans } from './acknowledge-plans.ts';
import { backupPlans } from './backup-plans.ts';
import { drillPlans } from './drill-plans.ts';
import { fencePlans } from './fence-plans.ts';
import type { FieldPlan } from './field-plan.ts';
import { leafFields } from './leaf-fields.ts';
import { nodePlans } from './node-plans.ts';
import { notifyPlans } from './notify-plans.ts';
import { policyPlans } from './policy-plans.ts';
import { programPlans } from './program-plans.ts';
import { redisPlans } from './redis-plans.ts';
import { requestPlans } from './request-plans.ts';

/** Every field of the resource that has planned changes. */
export const fieldTable: readonly FieldPlan[] = [
  ...nodePlans,
  ...fencePlans,
  ...redisPlans,
  ...programPlans,
  ...notifyPlans,
  ...acknowledgePlans,
  ...policyPlans,
  ...drillPlans,
  ...backupPlans,
  ...requestPlans,
];

/** Every field that there is: from the schema of the spec, and the annotations that are requests. */
export function allFields(): string[] {
  const requests = Object.values(annotations).flatMap((value) =>
    typeof value === 'string' && value.startsWith('understudy.dev/') ? [`metadata.annotations.${value}`] : [],
  );
  return [...leafFields(specSchema), ...requests];
}
