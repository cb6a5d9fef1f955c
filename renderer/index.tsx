import "./draw";
import { beginLooking } from "./state/looked";
import { begin, beginKeeping } from "./state/store";

beginLooking();
beginKeeping();
void begin();
