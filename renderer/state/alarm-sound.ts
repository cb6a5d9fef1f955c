/** Hertz, one after the other: three that rise for what is down, one that is low for what is over, two for what is done by itself. */
const tones = { critical: [660, 880, 1_100], over: [440], "by-itself": [440, 660] } as const;
const toneSeconds = 0.18;

/** Made by the window itself: no file, and no sound scheme that a desktop may lack. */
export function sound(kind: keyof typeof tones): void {
  const context = new AudioContext();
  const volume = new GainNode(context, { gain: 0.2 });
  volume.connect(context.destination);
  tones[kind].forEach((frequency, at) => {
    const tone = new OscillatorNode(context, { frequency });
    tone.connect(volume);
    tone.start(context.currentTime + at * toneSeconds);
    tone.stop(context.currentTime + (at + 1) * toneSeconds);
    if (at === tones[kind].length - 1) tone.addEventListener("ended", () => void context.close());
  });
}
