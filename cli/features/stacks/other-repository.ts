/** Says that a stack or a volume belongs to another git repository than the project's. */
import type { GitRepository } from "../../../shared/domain/api/stack.ts";

export function otherRepository({ Remotes: [remote], Commit }: GitRepository): string {
  return `another git repository (${remote ?? `with the commit ${Commit.slice(0, 7)}`})`;
}

export function foreignStackDoubt(stack: string, deployer: GitRepository): string {
  return (
    `the stack ${stack} was deployed from ${otherRepository(deployer)}, and this project has ` +
    `that name only from its folder. Give it another with name: in the file, or add -p ${stack} if you mean that stack`
  );
}
