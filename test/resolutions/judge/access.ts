/** Judges what `kubectl auth can-i --list` said before and after a recommended resolution. */

/** One thing that an identity may do. Without a `name`, it may do so to every object of the resource. */
export interface Grant {
  readonly identity: string;
  readonly verb: string;
  readonly resource: string;
  readonly name: string | undefined;
}

/** Reads the table of `kubectl auth can-i --list`, without its rows for URLs. */
export function parseGrants(identity: string, table: string): readonly Grant[] {
  return [...table.matchAll(/^(\S+) +\[\] +\[(.*?)\] +\[(.*?)\]$/gm)].flatMap(
    ([, resource = "", names = "", verbs = ""]) =>
      verbs
        .split(" ")
        .flatMap((verb) => names.split(" ").map((name) => ({ identity, verb, resource, name: name || undefined }))),
  );
}

/** Describes each grant that is neither among those of the user's files nor among those of the cluster before. */
export function listNewAccess(after: readonly Grant[], eitherSide: readonly Grant[]): readonly string[] {
  const isCovered = ({ identity, verb, resource, name }: Grant): boolean =>
    eitherSide.some(
      (side) =>
        side.identity === identity &&
        side.verb === verb &&
        side.resource === resource &&
        (side.name === undefined || side.name === name),
    );
  return after
    .filter((grant) => !isCovered(grant))
    .map(({ identity, verb, resource, name }) => `${identity} can ${verb} ${resource}/${name ?? "*"}`);
}
