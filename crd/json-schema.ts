import { z } from 'zod';
import { annotationNameSchema } from './annotations.ts';
import { failoverGroupSchema, kind } from './failover-group.ts';
import { exactlyOneRule, listAt, valueAt } from './partial-check.ts';

type Node = z.core.JSONSchema.BaseSchema;

/** Replaces the keywords of Kubernetes by standard ones. Of the CEL rules, only "exactly one of" has an equivalent. */
function standardize(node: Node): void {
  for (const validation of listAt(node, 'x-kubernetes-validations')) {
    const rule = String(valueAt(validation, 'rule'));
    const fields = rule.match(/(?<=self\.)\w+/g) ?? [];
    if (rule === exactlyOneRule(fields).rule) node.oneOf = fields.map((field) => ({ required: [field] }));
  }
  if (node['x-kubernetes-int-or-string'] === true) {
    // The string among its alternatives has these already.
    delete node.maxLength;
    delete node.pattern;
  }
  for (const keyword of Object.keys(node))
    if (keyword === 'example' || keyword.startsWith('x-kubernetes-')) delete node[keyword];
}

/** Builds the JSON Schema of a group's file, in draft 7, which every version of yaml-language-server reads. */
export function jsonSchema(): Node {
  const { metadata, status } = failoverGroupSchema.shape;
  // Nobody edits status, but `kubectl get -o yaml` prints it.
  const file = failoverGroupSchema.extend({
    status: z.looseObject({}).optional().meta({ description: status.description }),
  });
  return z.toJSONSchema(file.meta({ title: kind }), {
    io: 'input',
    target: 'draft-7',
    override: ({ zodSchema, jsonSchema: node }) => {
      standardize(node);
      if (zodSchema === metadata.shape.annotations) node.propertyNames = annotationNameSchema();
    },
  });
}
