# shellcheck shell=sh
# Prints why a daemon's last run aborted: the last pause before the abort, and the abort's entry without its stack frames.
# A RegionServer logs many lines for each region that it then closes, so the end of the log does not show it.
tail -n 100000 "$1" | awk '
/STARTING (service|executorService) H/ { count = 0; pause = ""; isOpen = 0 }
/^[0-9][0-9][0-9][0-9]-/ { isOpen = 0 }
count == 0 && /pause of approximately/ { pause = $0 }
count == 0 && /ABORTING (region server|master)/ { if (pause != "") kept[++count] = pause; isOpen = 1 }
isOpen && count < 30 && !/^[ \t]+(at |\.\.\. )/ { kept[++count] = $0 }
END { for (at = 1; at <= count; at++) print kept[at] }'
