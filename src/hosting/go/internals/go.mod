// These files are added to the standard library. This file keeps them out of `./...` in a module that has installed seedbed.
module seedbed.invalid/internals
