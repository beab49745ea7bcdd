/**
 * The scripts that update and check a mirror in a sandbox. They compare sorted listings on the
 * disk, so they need little memory, and rsync only hears of what has changed.
 *
 * A line of a listing is `INODE CTIME TYPE SIZE MTIME PATH`. CTIME is `?` if the entry has changed
 * since the last flush, because it may then change again and keep its times. The file `copied` has
 * the volume's listing of the last complete update.
 */
import { type Purpose, SOURCE, VOLUME } from "../../volume-moves/rsync/sandbox-command.ts";

/** The folder of a mirror that holds the copy, under the name that the volume's folder has. */
export const FILES = "files";

export const MIRROR: Purpose = {
  title: "a mirror",
  programs:
    "sh setpriv bash rsync find xargs rm mv mkdir cut sed sort uniq comm join truncate".split(" "),
};

/** find exits with 1 and rsync with 23 or 24 if a file vanishes. The caller judges their complaints. */
const COMMON = String.raw`set -euo pipefail
name=./$1
rm -rf work
mkdir -p work "${FILES}/$name"
: >>copied
cd work
export TMPDIR=$PWD

# Lists the folder in $1, with the flush at $2. Writes the large files that have one name to $3,
# and with their sizes to $3-sizes.
list() (
  cd "$1"
  find "$name" -xdev -ignore_readdir_race \( \
    \( -newerct "$2" -printf '%i ? ' -o -printf '%i %C@ ' \) \
    \( -type d -printf 'd 0 %T@ %p\0' -o -printf '%y %s %T@ %p\0' \) \
    \) -type f -links 1 -size +1M -fprint0 "$TMPDIR/$3" \
    -fprintf "$TMPDIR/$3-sizes" '%s/%p\0' || [ $? = 1 ]
)
paths() { cut -z -d ' ' -f 6- "$@" | sort -z; }

list ${VOLUME}/${FILES} @0 large-held >held
`;

/** Prints a line when it has done all that does not need the volume. It goes on when it reads one. */
const UPDATE = String.raw`${COMMON}
copy() {
  [ -s "$1" ] || return 0
  rsync --files-from="$@" --from0 --ignore-times --modify-window=-1 --force --numeric-ids \
    --links --perms --times --owner --group --devices --specials --acls --xattrs --xattrs \
    ${SOURCE}/ ../${FILES}/ || [[ $? = 2[34] ]]
}

# An entry of the mirror is sound only if it has the type, size and time that were listed for it.
sed -z '/^[0-9]* ? /d' ../copied | sort -z --stable -k 3 - held | uniq -z -f 2 -d | sort -z >sound
paths sound >sound-paths
paths held | comm -z -23 - sound-paths >unsound-paths
sort -z -o large-held large-held
sort -z -o large-held-sizes large-held-sizes
echo ready
read -r

list ${SOURCE} "$2" large | sort -z >listed
# All names of a file are copied together, so that they stay one file.
comm -z -3 listed sound | sed -z 's/^\t//; s/ .*//' | sort -z -u >inodes
join -z -t ' ' inodes listed | paths >wanted
join -z -t ' ' inodes sound | paths | sort -z -m - unsound-paths >outdated

# A large file is compared with its copy, so that only its changed blocks are written.
sort -z large | comm -z -12 - large-held | comm -z -12 - wanted >patched
comm -z -23 wanted patched >fresh
comm -z -23 outdated patched | sort -z -r | (
  cd ../${FILES}
  xargs -0 -r sh -c 'exec find "$@" -maxdepth 0 \( ! -type d -o -empty \) -delete' sh
)
# A copy first grows by a hole. rsync then finds the source's new holes there, and skips them.
sort -z large-sizes | comm -z -23 - large-held-sizes | while IFS=/ read -r -d '' size path; do
  [ ! -f "../${FILES}/$path" ] || truncate -s "$size" "../${FILES}/$path"
done
copy patched --inplace --no-whole-file
copy fresh --hard-links --sparse
mv listed ../copied`;

const CHECK = `${COMMON}
cut -z -d ' ' -f 3,6- held | sort -z >found
cut -z -d ' ' -f 3,6- ../copied | sort -z | comm -z -3 - found >differences
[ ! -s differences ] || echo "it does not have the files that were copied" >&2`;

/** @param flushed the time of the last flush, as find takes it */
export function updateCommand(folderName: string, flushed: string): readonly string[] {
  return ["bash", "-c", UPDATE, "mirror", folderName, flushed];
}

/** Complains unless the mirror has exactly the entries of its last update. */
export function checkCommand(folderName: string): readonly string[] {
  return ["bash", "-c", CHECK, "mirror", folderName];
}
