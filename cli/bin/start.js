// Starts a built program.
const checkNode = require("./check-node.js");

/** @param program its path below dist/ */
module.exports = function start(command, program) {
  checkNode(command);
  const built = require("node:path").join(__dirname, "../../dist", program);
  if (!require("node:fs").existsSync(built)) {
    console.error(`${command}: not built yet: run \`npm run build\` in the checkout first`);
    process.exit(1);
  }
  require(built);
};
