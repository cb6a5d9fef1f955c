import { holdsIp } from "../address";
import { matchHeading, otherDevicePattern } from "./table-columns";

type Cells = readonly string[];

const isKnown = (heading: string): boolean => matchHeading(heading) !== null;
/** Under such a heading, "User" and "Port" are not those of the host's SSH login. */
const otherServicePattern = /database|\bdb\b|sql|redis|oracle|数据库|应用|jump|bastion|跳板|堡垒/i;

/** Joins a row of headings with a row of subheadings. Returns null if either is something else, such as a title or a host. */
export function joinHeadingRows(upperRow: Cells = [], lowerRow: Cells = []): Cells | null {
  const pairs = Array.from({ length: Math.max(upperRow.length, lowerRow.length) }, (_, at) => {
    const [upper, lower] = [upperRow[at]?.trim() ?? "", lowerRow[at]?.trim() ?? ""];
    return { upper, lower: lower === upper ? "" : lower };
  });
  const isRepeated = (text: string): boolean => pairs.filter(({ lower }) => lower === text).length > 1;
  const hasGroup = pairs.some(({ upper, lower }) => lower !== "" && (upper === "" || !isKnown(upper)));
  const hasTallHeading = pairs.some(
    ({ upper, lower }) => lower === "" && /name|host|address/.test(matchHeading(upper)?.kind ?? ""),
  );
  const needsGroups =
    pairs.some(({ lower }) => isKnown(lower) && isRepeated(lower)) &&
    pairs.filter(({ upper }) => upper !== "").length > 1;
  const hasSubheading = pairs.some(
    ({ upper, lower }) => lower !== "" && (isKnown(lower) || isKnown(`${lower} ${upper}`)),
  );
  const isTall = upperRow.some((cell, at) => isKnown(cell) && cell === lowerRow[at]);
  if (!hasGroup || !(hasSubheading || isTall) || !(hasTallHeading || needsGroups) || lowerRow.some(holdsIp))
    return null;
  let group = "";
  return pairs.map(({ upper, lower }) => {
    group = lower === "" ? "" : upper || group;
    if (group === "") return lower || upper;
    const joined = `${group} ${lower}`;
    const isOfOther =
      otherDevicePattern.test(group) || (otherServicePattern.test(group) && !/server|服务器/i.test(group));
    return [joined, `${lower} ${group}`, ...(isOfOther ? [] : [lower])].find(isKnown) ?? joined;
  });
}
