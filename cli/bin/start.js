// Starts a built program. Old releases of Node.js must be able to read this folder's files, so
// that they can say what Skep needs.
const REQUIRED_MAJOR = 26;

function refuse(command, reason) {
  console.error(`${command}: ${reason}`);
  process.exit(1);
}

/** @param program its path below dist/ */
module.exports = function start(command, program) {
  if (Number.parseInt(process.versions.node, 10) < REQUIRED_MAJOR) {
    const found = `${process.execPath} is ${process.versions.node}`;
    refuse(command, `Node.js ${REQUIRED_MAJOR} or later is required, but ${found}`);
  }
  const built = require("node:path").join(__dirname, "../../dist", program);
  if (!require("node:fs").existsSync(built)) {
    refuse(command, "not built yet: run `npm run build` in the checkout first");
  }
  require(built);
};
