package rand

var programState = runtime_rand()

// The numbers of math/rand (SplitMix64). Every new map draws from the runtime's generator. With that one, a run with one request less would have other
// election timeouts from then on, and failures would hardly shrink.
func programRand() uint64 {
	programState += 0x9e3779b97f4a7c15
	z := (programState ^ programState>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}
