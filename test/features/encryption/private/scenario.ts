import { longTests } from "../../../programs/tests.ts";

export const program = longTests({ files: ["test/e2e/private.test.ts"] });
