package main

import (
	"errors"
	"net"
	"time"
)

func datagrams() {
	buffer := make([]byte, 4)
	server, _ := net.ListenPacket("udp", ":53")
	show(net.ListenPacket("udp4", "localhost:53"))
	client, _ := net.Dial("udp", "probe:53")
	client.Write([]byte("question"))
	n, from, _ := server.ReadFrom(buffer)
	show(string(buffer[:n]), from.String() == client.LocalAddr().String())
	server.WriteTo(nil, from)
	show(client.Read(buffer))
	_, err := client.Write(make([]byte, 65508))
	show(errors.Unwrap(err))

	server.(*net.UDPConn).SetReadBuffer(4000)
	for range 9 {
		client.Write(make([]byte, 4000))
	}
	time.Sleep(time.Second)
	server.SetReadDeadline(time.Now().Add(time.Second))
	for n, err = -1, nil; err == nil; n++ {
		_, _, err = server.ReadFrom(buffer)
	}
	show(n, err)
	server.Close()
	client.Write(nil)
	_, err = client.Read(buffer)
	show(errors.Unwrap(err))

	member, _ := net.ListenMulticastUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(239, 0, 0, 1), Port: 7})
	for _, to := range []string{"239.0.0.1:7", "10.255.255.255:7"} {
		client, _ = net.Dial("udp", to)
		client.Write([]byte(to))
		n, _, flags, from, _ := member.ReadMsgUDP(buffer, nil)
		show(string(buffer[:n]), flags, from.IP)
	}
}

func addresses() {
	net.Listen("tcp", ":1")
	net.Listen("tcp4", ":2")
	net.Listen("tcp", "127.0.0.1:3")
	for _, to := range []string{"[::ffff:a00:1]:1", "PROBE.:2", "[::1]:1", ":2", "[::]:2", "[::1]:2", "probe:3", "[2001:db8::1]:1"} {
		if client, err := net.Dial("tcp", to); err != nil {
			show(errors.Unwrap(err))
		} else {
			show(client.LocalAddr().(*net.TCPAddr).IP, client.RemoteAddr())
		}
	}
	_, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(10, 9, 9, 9)}}).Dial("tcp", "probe:1")
	show(errors.Unwrap(err))
}
