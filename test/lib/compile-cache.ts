/** Keeps the modules that Node has stripped of their types, which halves the time to load them. */
import { enableCompileCache } from "node:module";

enableCompileCache();
