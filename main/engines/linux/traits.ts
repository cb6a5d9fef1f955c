import { declareTraits } from "../api/traits";

export const traits = declareTraits("linux", {
  utilisation: ["linux/figure.cpu", "linux/figure.memoryUsed", "linux/figure.fullestDisk"],
  additive: ["linux/figure.load"],
  featured: ["linux/figure.fullestDisk", "linux/figure.memoryUsed", "linux/figure.ioStalled", "linux/figure.load"],
});
