// A second program in the same folder, which does not compile.
package main

func main() { missing() }
