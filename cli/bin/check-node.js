// Ends the process if its Node.js is too old. Old releases of Node.js must be able to read this
// folder's files, so that they can say what Skep needs.
const OLDEST = "26.15.1";
const HOLE = "That release has a critical security hole in JSON.parse (CVE-2026-143945)";

module.exports = function checkNode(command) {
  const { node } = process.versions;
  const [found, oldest] = [node, OLDEST].map(partsOf);
  const at = oldest.findIndex((part, index) => part !== found[index]);
  if (at < 0 || found[at] > oldest[at]) return;
  const required = `Node.js ${OLDEST} or later is required, but ${process.execPath} is ${node}`;
  const why = found[0] === oldest[0] ? `. ${HOLE}` : "";
  console.error(`${command}: ${required}${why}`);
  process.exit(1);
};

function partsOf(version) {
  return version.split(".").map((part) => Number.parseInt(part, 10));
}
