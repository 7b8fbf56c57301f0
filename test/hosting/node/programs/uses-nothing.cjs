// A program that does nothing: its node is there.
