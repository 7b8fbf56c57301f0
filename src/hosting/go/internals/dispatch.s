// Part of each round of the dispatch loop: see guardDistance in runtime.go. A guard above the stack is a request of the scheduler, and stays.
#define G Get g; I32WrapI64
#define REAL_GUARD G; I64Load $(g_stack+stack_lo); I64Const $const_stackGuard; I64Add
#define NEAR_GUARD Get SP; I64ExtendI32U; I64Const $const_guardDistance; I64Sub; Get $runtime·guardExtra(SB); I32WrapI64; I64Load $0; I64Sub
G; I64Load $g_stackguard0
G; I64Load $(g_stack+stack_hi)
I64LtU
If
	G
	REAL_GUARD; NEAR_GUARD
	REAL_GUARD; NEAR_GUARD; I64GtS
	Select
	I64Store $g_stackguard0
End
MOVD $0, runtime·guardExtra(SB)
