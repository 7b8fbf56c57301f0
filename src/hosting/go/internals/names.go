// Host names, and the network interfaces of a node. The name server has one record for each node: its address.

package net

import (
	"context"
	"syscall"
	"unsafe"
)

//go:wasmimport seedbed resolve
func hostResolve(name unsafe.Pointer, size int32, ip unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed name_of
func hostNameOf(ip unsafe.Pointer, size int32, name unsafe.Pointer, room int32) int32

//go:wasmimport seedbed own_address
func hostOwnAddress(ip unsafe.Pointer)

func noRecord(name string) error {
	return &DNSError{Err: "no such host", Name: name, IsNotFound: true}
}

func (*Resolver) lookupIP(_ context.Context, network, name string) ([]IPAddr, error) {
	var ip [4]byte
	errno := hostResolve(bytesOf(name), int32(len(name)), unsafe.Pointer(&ip))
	if errno == syscall.EAGAIN {
		return nil, &DNSError{Err: "server misbehaving", Name: name, IsTemporary: true}
	}
	if errno == 0 && ip[0] == 127 && ipVersion(network) == '6' {
		return []IPAddr{{IP: IPv6loopback}}, nil
	}
	if errno != 0 || ipVersion(network) == '6' {
		return nil, noRecord(name)
	}
	return []IPAddr{{IP: IPv4(ip[0], ip[1], ip[2], ip[3])}}, nil
}

func (r *Resolver) lookupHost(ctx context.Context, name string) ([]string, error) {
	found, err := r.lookupIP(ctx, "ip", name)
	if err != nil {
		return nil, err
	}
	return []string{found[0].String()}, nil
}

func (r *Resolver) lookupCNAME(ctx context.Context, name string) (string, error) {
	if _, err := r.lookupIP(ctx, "ip", name); err != nil {
		return "", err
	}
	if name[len(name)-1] == '.' {
		return name, nil
	}
	return name + ".", nil
}

func (*Resolver) lookupAddr(_ context.Context, ip string) ([]string, error) {
	var name [255]byte
	size := hostNameOf(bytesOf(ip), int32(len(ip)), unsafe.Pointer(&name), int32(len(name)))
	if size == 0 || ParseIP(ip) == nil {
		return nil, noRecord(ip)
	}
	return []string{string(name[:size])}, nil
}

func (*Resolver) lookupSRV(_ context.Context, _, _, name string) (string, []*SRV, error) {
	return "", nil, noRecord(name)
}

func (*Resolver) lookupMX(_ context.Context, name string) ([]*MX, error) { return nil, noRecord(name) }
func (*Resolver) lookupNS(_ context.Context, name string) ([]*NS, error) { return nil, noRecord(name) }
func (*Resolver) lookupTXT(_ context.Context, name string) ([]string, error) {
	return nil, noRecord(name)
}

// The index 0 stands for all interfaces.
func interfaceTable(index int) (found []Interface, _ error) {
	var ip [4]byte
	hostOwnAddress(unsafe.Pointer(&ip))
	for _, one := range []Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagRunning | FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagRunning | FlagBroadcast | FlagMulticast, HardwareAddr: append(HardwareAddr{2, 0}, ip[:]...)},
	} {
		if index == 0 || index == one.Index {
			found = append(found, one)
		}
	}
	return found, nil
}

func interfaceAddrTable(of *Interface) ([]Addr, error) {
	var ip [4]byte
	hostOwnAddress(unsafe.Pointer(&ip))
	all := []Addr{
		&IPNet{IP: IPv4(127, 0, 0, 1), Mask: CIDRMask(8, 32)},
		&IPNet{IP: IPv4(ip[0], ip[1], ip[2], ip[3]), Mask: CIDRMask(8, 32)},
	}
	if of == nil {
		return all, nil
	}
	if of.Index < 1 || of.Index > len(all) {
		return nil, nil
	}
	return all[of.Index-1 : of.Index], nil
}

func interfaceMulticastAddrTable(*Interface) ([]Addr, error) { return nil, nil }
