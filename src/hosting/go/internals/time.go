package time

import (
	"syscall"
	// A node has no files with time zones.
	_ "time/tzdata"
)

func useZoneOfEnvironment() {
	name, _ := syscall.Getenv("TZ")
	if name == "Local" {
		name = ""
	}
	if zone, err := LoadLocation(name); err == nil {
		localLoc = *zone
	}
}
