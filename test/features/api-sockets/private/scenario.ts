import { sequenceProgram } from "../../volumes/sequences/runner.ts";
import { LOCAL_USERS } from "./local-users.ts";
import { READ_ONLY_SOCKET } from "./read-only-socket.ts";

export const program = sequenceProgram({ socket: READ_ONLY_SOCKET, users: LOCAL_USERS });
