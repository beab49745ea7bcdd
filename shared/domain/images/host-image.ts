/** The image `host` stands for a process of the machine. */

const HOST_IMAGE = /^(?:docker\.io\/)?(?:library\/)?host(?:[:@].*)?$/;

export function isHostImage(image = ""): boolean {
  return HOST_IMAGE.test(image);
}
