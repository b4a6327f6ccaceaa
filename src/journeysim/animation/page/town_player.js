// The town with which the animation and the generated lessons end. A browser cannot pause or rewind a GIF, so its
// frames are painted on a canvas. The still lies below the canvas, and shows whenever the film does not.

const [GIF_EXTENSION, GIF_IMAGE, GIF_TRAILER, GIF_TIMING] = [0x21, 0x2c, 0x3b, 0xf9];

// Split a GIF into frames, each with its start in seconds and a file of its own that the browser can decode.
function splitGif(bytes) {
  const measurePalette = (flags) => (flags & 0x80 ? 3 * 2 ** ((flags & 7) + 1) : 0);
  const skipData = (from) => {
    let at = from;
    while (bytes[at]) at += bytes[at] + 1;
    return at + 1;
  };
  const header = bytes.subarray(0, 13 + measurePalette(bytes[10]));
  const frames = [];
  let [at, start, timing] = [header.length, 0, null];
  while ([GIF_EXTENSION, GIF_IMAGE].includes(bytes[at])) {
    const isImage = bytes[at] === GIF_IMAGE;
    const block = bytes.subarray(at, skipData(at + (isImage ? 11 + measurePalette(bytes[at + 9]) : 2)));
    at += block.length;
    if (isImage) {
      frames.push({ start, file: new Blob([header, timing, block, Uint8Array.of(GIF_TRAILER)], { type: "image/gif" }) });
      start += (timing[4] + 256 * timing[5]) / 100;
    } else if (block[1] === GIF_TIMING) timing = block;
  }
  return frames;
}

class TownPlayer {
  painted = 0; // the number of frames on the canvas, each of which is painted over the one before
  #isPainting = false;

  constructor(root, town) {
    Object.assign(this, { root, town });
    this.frames = splitGif(Uint8Array.from(atob(town.film), (letter) => letter.charCodeAt(0)));
    this.seconds = this.frames.at(-1).start;
    // A phone shows three cuts of the picture, and any other screen only the first, whole.
    const pictures = ["first", "second", "legend"].map((cut, at) => {
      const picture = createElement("div", "picture");
      picture.classList.add(cut);
      picture.append(
        Object.assign(createElement("img"), { src: town.still, alt: at ? "" : town.title }),
        Object.assign(createElement("canvas"), { ariaHidden: "true" }),
      );
      return picture;
    });
    this.canvases = pictures.map((picture) => picture.lastChild);
    root.classList.toggle("captioned", town.lacks_font);
    root.replaceChildren(...pictures, createElement("p", "", town.description));
  }

  // Show the film after a share of its length, from 0 to 1. With reduced motion there is only the still.
  show(share) {
    const isMoving = share < 1 && !reducedMotionQuery.matches;
    this.root.classList.toggle("moving", isMoving);
    if (this.#isPainting) return;
    if (isMoving) this.#paintUntil(share * this.seconds);
    // Clear the film, so that a replay does not begin with a glimpse of the end.
    else for (const canvas of this.canvases) this.painted = canvas.width = 0;
  }

  async #paintUntil(seconds) {
    const count = this.frames.findLastIndex(({ start }) => start <= seconds) + 1;
    const from = count < this.painted ? 0 : this.painted;
    this.#isPainting = true;
    const images = await Promise.all(this.frames.slice(from, count).map(({ file }) => createImageBitmap(file)));
    for (const canvas of this.canvases) {
      if (!from) Object.assign(canvas, { width: images[0].width, height: images[0].height });
      for (const image of images) canvas.getContext("2d").drawImage(image, 0, 0);
    }
    for (const image of images) image.close();
    [this.painted, this.#isPainting] = [count, false];
  }
}
