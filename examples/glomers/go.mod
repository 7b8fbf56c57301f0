module glomers

go 1.24
