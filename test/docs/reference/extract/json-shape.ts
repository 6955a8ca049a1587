import * as ast from 'typescript/ast';
import { type Checker, type Type, TypeFlags } from 'typescript/sync';

/** Only the union of all reasons is larger, and reasons have their own page. */
const maxListedValues = 100;

const outcomes: ReadonlyMap<string, string> = new Map([
  ['done', 'done'],
  ['failed', 'failed'],
  ['refused', 'refused'],
  ['timedOut', 'timeout'],
]);

export function descendants(node: ast.Node, skip: (node: ast.Node) => boolean = () => false): ast.Node[] {
  const found: ast.Node[] = [];
  node.forEachChild((child) => {
    if (!skip(child)) found.push(child, ...descendants(child, skip));
  });
  return found;
}

/** The value of a property in an object literal. For a shorthand property, that is the property itself. */
export function propertyOf(literal: ast.ObjectLiteralExpression, name: string): ast.Node | undefined {
  const property = literal.properties.find((one) => nameOf(one) === name);
  return property !== undefined && ast.isPropertyAssignment(property) ? property.initializer : property;
}

function nameOf(property: ast.ObjectLiteralElementLike): string | undefined {
  return ast.isSpreadAssignment(property) || !('text' in property.name) ? undefined : property.name.text;
}

export function callsMethod(node: ast.Node, method: string): node is ast.CallExpression {
  return (
    ast.isCallExpression(node) &&
    ast.isPropertyAccessExpression(node.expression) &&
    node.expression.name.text === method
  );
}

/** `item` in `list.map(() => item)`. */
function mappedItem(node: ast.Node): ast.Node | undefined {
  const mapper = callsMethod(node, 'map') ? node.arguments[0] : undefined;
  return mapper !== undefined && ast.isArrowFunction(mapper) && !ast.isBlock(mapper.body)
    ? mapper.body
    : undefined;
}

const isLiteral = (node: ast.Node): boolean =>
  ast.isConditionalExpression(node)
    ? isLiteral(node.whenTrue) && isLiteral(node.whenFalse)
    : ast.isObjectLiteralExpression(node);

const membersOf = (type: Type): readonly Type[] => (type.isUnionType() ? type.getTypes() : [type]);

function stringValues(type: Type | undefined): string[] {
  if (type === undefined) return [];
  return membersOf(type).flatMap((member) => (member.isStringLiteralType() ? [member.value] : []));
}

/**
 * Lists the JSON that an expression can produce, as `path: type` and `path = value`. The compiler sees every branch, including
 * those that only a rare failure reaches.
 */
export class JsonShape {
  readonly #checker: Checker;
  readonly #byType = new Map<number, readonly string[]>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  of(node: ast.Node): readonly string[] {
    if (ast.isParenthesizedExpression(node)) return this.of(node.expression);
    if (ast.isConditionalExpression(node)) return [...this.of(node.whenTrue), ...this.of(node.whenFalse)];
    if (ast.isObjectLiteralExpression(node)) return this.#ofLiteral(node);
    const declaration = this.#declarationOf(node);
    const initializer =
      declaration !== undefined && ast.isVariableDeclaration(declaration)
        ? declaration.initializer
        : undefined;
    // The type of such a variable has `string` where the source has the value.
    if (initializer !== undefined && isLiteral(initializer)) return this.of(initializer);
    const type = this.#typeAt(node);
    if (type === undefined) return [];
    const item = mappedItem(node);
    if (item !== undefined) return [': list', ...this.of(item).map((entry) => `[]${entry}`)];
    const sources = this.#isOpaque(type) ? this.#sourcesOf(node, declaration) : [];
    return sources.length > 0 ? sources.flatMap((source) => this.of(source)) : this.#ofType(type);
  }

  /** The document of a call such as `done(text, fields)`, from controller/commands/cli/outcome.ts. */
  ofOutcome(node: ast.Node): readonly string[] {
    if (!ast.isCallExpression(node)) return [];
    const names = [node.expression, ...descendants(node.expression)].filter(ast.isIdentifier);
    const variants = names.flatMap(({ text }) => outcomes.get(text) ?? []);
    if (variants.length === 0 || !this.#calleeOf(node)?.getSourceFile().fileName.endsWith('/cli/outcome.ts'))
      return [];
    const fields = node.arguments[1] === undefined ? [] : this.of(node.arguments[1]);
    return byVariant(['.outcome: string', ...variants.map((one) => `.outcome = ${one}`), ...fields]);
  }

  #ofLiteral(literal: ast.ObjectLiteralExpression): string[] {
    const entries = literal.properties.flatMap((property) => {
      if (ast.isSpreadAssignment(property)) return this.#ofSpread(property);
      const value = ast.isPropertyAssignment(property) ? property.initializer : property;
      return this.of(value).map((entry) => `.${nameOf(property) ?? '*'}${entry}`);
    });
    return byVariant(entries);
  }

  /** The fields that a spread contributes: those that no later property overrides. */
  #ofSpread(spread: ast.SpreadAssignment): string[] {
    const { properties } = spread.parent as ast.ObjectLiteralExpression;
    const overridden = properties.filter(({ pos }) => pos > spread.pos).flatMap((one) => nameOf(one) ?? []);
    return this.of(spread.expression).filter(
      (entry) => !overridden.includes(/\.(\w+)/.exec(entry)?.[1] ?? ''),
    );
  }

  #ofType(type: Type): readonly string[] {
    const known = this.#byType.get(type.id);
    if (known !== undefined) return known;
    // Ends the descent into a recursive type.
    this.#byType.set(type.id, []);
    const entries = this.#describe(type);
    this.#byType.set(type.id, entries);
    return entries;
  }

  #describe(type: Type): string[] {
    const checker = this.#checker;
    if (stringValues(type).length > maxListedValues) return [': string'];
    if (type.isUnionType()) return type.getTypes().flatMap((member) => this.#ofType(member));
    if (type.isStringLiteralType()) return [': string', ` = ${type.value}`];
    if (type.flags & TypeFlags.StringLike) return [': string'];
    if (type.flags & TypeFlags.NumberLike) return [': number'];
    if (type.flags & TypeFlags.BooleanLike) return [': boolean'];
    if (!type.isObjectType() && !type.isIntersectionType()) return [];
    if (type.getSymbol()?.name === 'PagedList') return [': list', '[]: string'];
    const below = (step: string, child: Type | undefined): string[] =>
      child === undefined ? [] : this.#ofType(child).map((entry) => step + entry);
    if (type.isTypeReference() && checker.isArrayLikeType(type))
      return [': list', ...checker.getTypeArguments(type).flatMap((item) => below('[]', item))];
    return byVariant([
      ...checker
        .getPropertiesOfType(type)
        .flatMap((field) => below(`.${field.name}`, checker.getTypeOfSymbol(field))),
      ...checker.getIndexInfosOfType(type).flatMap(({ valueType }) => below('.*', valueType)),
    ]);
  }

  #typeAt(node: ast.Node): Type | undefined {
    if (!ast.isShorthandPropertyAssignment(node)) return this.#checker.getTypeAtLocation(node);
    const narrowed = this.#checker.getTypeAtLocation(node.name);
    const variable = this.#checker.getShorthandAssignmentValueSymbol(node);
    const mayBeWidened = narrowed?.flags === TypeFlags.String && variable !== undefined;
    return mayBeWidened ? this.#checker.getTypeOfSymbol(variable) : narrowed;
  }

  #declarationOf(node: ast.Node): ast.Node | undefined {
    if (ast.isIdentifier(node)) return this.#checker.getSymbolAtLocation(node)?.valueDeclaration?.resolve();
    if (!ast.isShorthandPropertyAssignment(node)) return undefined;
    return this.#checker.getShorthandAssignmentValueSymbol(node)?.valueDeclaration?.resolve();
  }

  /** `object` and `Record<string, unknown>` name no fields. */
  #isOpaque(type: Type): boolean {
    return type.flags === TypeFlags.NonPrimitive || (type.isObjectType() && this.#ofType(type).length === 0);
  }

  /** Where a value comes from: the results of the function called, or the arguments passed for a parameter in its file. */
  #sourcesOf(node: ast.Node, declaration: ast.Node | undefined): ast.Node[] {
    if (ast.isCallExpression(node)) {
      const callee = this.#calleeOf(node);
      const body = callee === undefined ? [] : descendants(callee, ast.isArrowFunction);
      return body.filter(ast.isReturnStatement).flatMap(({ expression }) => expression ?? []);
    }
    if (declaration === undefined || !ast.isParameterDeclaration(declaration)) return [];
    const owner = declaration.parent as ast.FunctionDeclaration;
    const position = owner.parameters.findIndex((parameter) => parameter.pos === declaration.pos);
    return descendants(node.getSourceFile())
      .filter(ast.isCallExpression)
      .filter((call) => ast.isIdentifier(call.expression) && this.#calleeOf(call) === owner)
      .flatMap((call) => call.arguments[position] ?? []);
  }

  #calleeOf(call: ast.CallExpression): ast.Node | undefined {
    return this.#checker.getResolvedSignature(call)?.declaration?.resolve();
  }
}

/** Puts the `outcome` of an object before the paths of its other fields: `(refused).reason`. */
function byVariant(entries: readonly string[]): string[] {
  // Capitalised values belong to the resource, where they select no fields.
  const selector = /^\.outcome = ([a-z]\w*)$/;
  const spread = /^\((\w+)\)/;
  const variants = new Set(
    entries.flatMap((entry) => (selector.exec(entry) ?? spread.exec(entry))?.[1] ?? []),
  );
  if (variants.size === 0) return [...entries];
  return entries
    .filter((entry) => !selector.test(entry))
    .flatMap((entry) =>
      spread.test(entry) ? entry : [...variants].map((variant) => `(${variant})${entry}`),
    );
}
